#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace aerolith::doc {

/// The command line of `aerolith doc`. server/doc_command.cpp describes each option.
struct DocOptions {
    std::vector<std::string> urls;
    std::string user, password, ca_file;

    std::string collection, id, json, file, if_match, resume;
    bool if_absent = false, merge = false, replace = false, create = false, etag = false;
    bool bson = false;

    std::string filter, jsonpath, sort, projection;
    std::int64_t limit = 0;

    std::string format;
    bool progress = false;

    std::string key_file, new_key_file;
    std::vector<std::string> encrypt, share, revoke;
    bool allow_missing = false;
};

}  // namespace aerolith::doc
