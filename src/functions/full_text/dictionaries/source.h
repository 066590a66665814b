#pragma once

#include <string>
#include <vector>

#include "common/oid.h"

namespace aerolith::fts {

struct DictionaryOption {
    std::string name, value;
    bool is_number = false;  ///< as it was written
};

struct DictionaryFile {
    std::string name;  ///< "english.stop"
    std::string content;
};

/// All that a dictionary is made of. Its files are read when it is defined: every node then has
/// the same, whatever becomes of them.
struct DictionarySource {
    Oid kind = kInvalidOid;  ///< its template
    std::vector<DictionaryOption> options;
    std::vector<DictionaryFile> files;
    Oid inner = kInvalidOid;  ///< the dictionary that it asks
};

}  // namespace aerolith::fts
