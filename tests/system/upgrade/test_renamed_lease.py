"""What a release stored about the model `Delivery` belongs to `LeaseToken` after the upgrade."""

import pytest
from django.contrib.auth.models import Permission, User
from django.contrib.contenttypes.models import ContentType
from django.core.management import call_command
from django.db import connection

from judging.models import LeaseToken
from tests.support.servers.releases import THIRD, restored, using

pytestmark = pytest.mark.django_db(transaction=True)


@pytest.mark.exhaustive
def test_roles_and_accounts_keep_the_permission_to_view_leases():
    with restored(THIRD) as name, using(name):
        old = Permission.objects.get(codename="view_delivery")
        roles = set(old.group_set.values_list("name", flat=True))
        account = User.objects.filter(is_active=True, is_superuser=False, groups=None).earliest("id")
        account.user_permissions.add(old)
        with connection.cursor() as cursor:
            cursor.execute("SELECT count(*) FROM judging_delivery")
            [leases] = cursor.fetchone()

        call_command("migrate", verbosity=0)

        new = Permission.objects.get(codename="view_leasetoken")
        assert (new.id, new.content_type_id) == (old.id, old.content_type_id)
        assert set(new.group_set.values_list("name", flat=True)) >= roles > {"observer"}
        assert User.objects.get(id=account.id).has_perm("judging.view_leasetoken")
        assert not ContentType.objects.filter(model="delivery").exists()
        assert LeaseToken.objects.count() >= leases > 0
