#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace aerolith {

/// The elements that the S3 store uses from a ListObjectsV2 or error response.
struct S3Response {
    std::vector<std::string> keys;  ///< of the listed objects
    bool is_last_page = false;
    std::string error_code;  ///< such as "NoSuchKey"
    std::string upload_id;   ///< of a new multipart upload
};

/// Parses the XML body of a response. Returns an empty S3Response if the body is malformed or has a DTD.
S3Response parse_s3_response(std::string_view xml);

}  // namespace aerolith
