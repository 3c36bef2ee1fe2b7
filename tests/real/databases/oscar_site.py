"""django-oscar from its package, with the settings of its guide. `setup` makes the tables, and one piece of one product."""

import sys
from wsgiref.simple_server import make_server

import django
import oscar.defaults
from django.apps import apps
from django.conf import settings
from django.core.management import call_command
from django.core.wsgi import get_wsgi_application
from django.urls import include, path

DEFAULTS = {name: value for name, value in vars(oscar.defaults).items() if name.isupper()}
settings.configure(
    **DEFAULTS | {"OSCAR_ALLOW_ANON_CHECKOUT": True},
    SECRET_KEY="test",
    ALLOWED_HOSTS=["*"],
    SITE_ID=1,
    ROOT_URLCONF="__main__",
    STATIC_URL="/static/",
    TIME_ZONE="UTC",
    USE_I18N=False,
    INSTALLED_APPS=[*oscar.INSTALLED_APPS, "sorl.thumbnail"],
    DATABASES={"default": {"ENGINE": "django.db.backends.postgresql", "NAME": "postgres", "ATOMIC_REQUESTS": True}},
    MIDDLEWARE=[
        "django.contrib.sessions.middleware.SessionMiddleware",
        "django.contrib.auth.middleware.AuthenticationMiddleware",
        "django.contrib.messages.middleware.MessageMiddleware",
        "oscar.apps.basket.middleware.BasketMiddleware",
    ],
    HAYSTACK_CONNECTIONS={"default": {"ENGINE": "haystack.backends.simple_backend.SimpleEngine"}},
    EMAIL_BACKEND="django.core.mail.backends.dummy.EmailBackend",
    TEMPLATES=[{"BACKEND": "django.template.backends.django.DjangoTemplates", "APP_DIRS": True}],
)
django.setup()
urlpatterns = [path("", include(apps.get_app_config("oscar").urls[0]))]


def create(model: str, **fields: object) -> object:
    return apps.get_model(model).objects.create(**fields)


if sys.argv[1:] == ["setup"]:
    # The migrations would take most of the test's time.
    settings.MIGRATION_MODULES = dict.fromkeys(apps.app_configs)
    call_command("migrate", run_syncdb=True, verbosity=0, skip_checks=True)
    kind = create("catalogue.ProductClass", name="ticket", requires_shipping=False)
    product = create("catalogue.Product", title="concert", product_class=kind)
    create("partner.StockRecord", product=product, partner=create("partner.Partner", name="hall"), price=1, num_in_stock=1)
    # Two first visitors would both create this row, and one of them would fail.
    create("analytics.ProductRecord", product=product)
else:
    make_server("127.0.0.1", 8000, get_wsgi_application()).serve_forever()
