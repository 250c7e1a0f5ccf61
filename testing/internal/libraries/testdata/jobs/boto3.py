import os
import uuid
from pathlib import Path

import boto3

s3 = boto3.client("s3", endpoint_url=os.environ["API_URL"], region_name="us-east-1",
                  aws_access_key_id="dummy", aws_secret_access_key="dummy")


def work(n, fail):
    key = f"{uuid.uuid4()}.txt"
    Path("invoice.txt").write_text(f"invoice {n}")
    s3.upload_file("invoice.txt", "invoices", key)
    return s3.get_object(Bucket="invoices", Key="missing" if fail else key)["Body"].read().decode()
