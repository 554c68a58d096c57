import os

import dj_database_url

# The deploy's plan generates this value.
SECRET_KEY = os.environ["SECRET_KEY"]
# This reads DATABASE_URL, which the cluster sets.
DATABASES = {"default": dj_database_url.config()}
# The cluster's router passes on only the requests for this app's domains.
ALLOWED_HOSTS = ["*"]

ROOT_URLCONF = "guestbook.urls"
INSTALLED_APPS = ["guestbook"]
MIDDLEWARE = ["django.middleware.csrf.CsrfViewMiddleware"]
TEMPLATES = [{"BACKEND": "django.template.backends.django.DjangoTemplates", "APP_DIRS": True}]

# Without this, Django prints errors only in debug mode.
LOGGING = {
    "version": 1,
    "disable_existing_loggers": False,
    "handlers": {"console": {"class": "logging.StreamHandler"}},
    "root": {"handlers": ["console"]},
}
