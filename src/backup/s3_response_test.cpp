#include "backup/s3_response.h"

#include <doctest/doctest.h>

namespace aerolith {

TEST_CASE("S3 response: entities are decoded, and comments are ignored") {
    const S3Response page = parse_s3_response(
        "<ListBucketResult xmlns='http://s3.amazonaws.com/doc/2006-03-01/'>"
        "<Contents><Key>a&amp;b&#47;c</Key></Contents><!-- <Key>no</Key> -->"
        "<Contents><Key><![CDATA[<d>]]></Key></Contents>"
        "<IsTruncated>false</IsTruncated></ListBucketResult>");
    CHECK(page.keys == std::vector<std::string>{"a&b/c", "<d>"});
    CHECK(page.is_last_page);
    CHECK(parse_s3_response("<Error><Code>NoSuchKey</Code></Error>").error_code == "NoSuchKey");
}

TEST_CASE("S3 response: an incomplete body or a DTD is not a listing") {
    for (const char* body : {"", "<r><IsTruncated>false</IsTruncated><Key>a</Key>",
                             "<!DOCTYPE r [<!ENTITY e 'a'>]><r><Key>&e;</Key></r>"}) {
        const S3Response page = parse_s3_response(body);
        CHECK(page.keys.empty());
        CHECK(!page.is_last_page);
    }
}

}  // namespace aerolith
