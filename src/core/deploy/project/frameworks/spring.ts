import type { Framework } from './framework';

export const spring: Framework = {
  sign: 'spring-boot-starter-data-jpa spring-boot-starter-jdbc spring-boot-starter-data-jdbc',
  databaseVariables: {
    SPRING_DATASOURCE_URL: 'jdbc:postgresql://${{database.host}}:${{database.port}}/${{database.name}}',
    SPRING_DATASOURCE_USERNAME: '${{database.user}}',
    SPRING_DATASOURCE_PASSWORD: '${{database.password}}',
  },
};
