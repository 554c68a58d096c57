import type { Framework } from './framework';

export const streamlit: Framework = {
  sign: 'streamlit',
  python: {
    serveFile: (file, text) =>
      /^(?:import|from) streamlit\b/m.test(text)
        ? {
            name: 'Streamlit',
            line: `exec streamlit run ${file} --server.port $PORT --server.address 0.0.0.0`,
            packages: ['streamlit'],
          }
        : undefined,
  },
};
