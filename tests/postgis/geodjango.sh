#!/bin/bash
# geodjango.sh <folder>: runs GeoDjango's own tests against the server of the PG variables. Keeps their source in the folder.
set -euo pipefail
[[ -d $1 ]] || "$(dirname "$0")/../harness/debian_source.sh" bookworm python-django "$1" '*/tests/*' '*/django/*'
cd "$1"
cat >spatial_settings.py <<'END'
DATABASES = {name: {"ENGINE": "django.contrib.gis.db.backends.postgis", "NAME": "postgres", "TEST": {"NAME": f"django_{name}"}}
             for name in ("default", "other")}
SECRET_KEY = "test"
# Rasters are out of scope.
from django.contrib.gis.db.backends.postgis.features import DatabaseFeatures
DatabaseFeatures.supports_raster = False
PASSWORD_HASHERS = ["django.contrib.auth.hashers.MD5PasswordHasher"]
END
PYTHONPATH=$PWD${PYTHONPATH:+:$PYTHONPATH} /usr/bin/python3 -B tests/runtests.py --settings spatial_settings --parallel 1 --noinput \
    gis_tests.{distapp,geo3d,geoadmin,geoapp,geogapp,gis_migrations,inspectapp,layermap,relatedapp,test_spatialrefsys,tests}
