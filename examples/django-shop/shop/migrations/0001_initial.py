from django.db import migrations, models


class Migration(migrations.Migration):
    operations = (
        migrations.CreateModel("Item", [("id", models.AutoField(primary_key=True)), ("stock", models.IntegerField())]),
        migrations.CreateModel(
            "Order", [("id", models.AutoField(primary_key=True)), ("item", models.ForeignKey("Item", models.CASCADE))]
        ),
        migrations.RunSQL("INSERT INTO shop_item (stock) VALUES (200)"),
    )
