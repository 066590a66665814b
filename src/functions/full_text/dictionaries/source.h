#pragma once

#include <string>
#include <vector>

#include "common/oid.h"

namespace aerolith::fts {

struct DictionaryOption {
    std::string name, value;
    bool is_number = false;  ///< the value was written as a numeric literal
};

struct DictionaryFile {
    std::string name;  ///< e.g. "english.stop"
    std::string content;
};

/// The complete definition of a dictionary. It includes the contents of its files, which are read when the dictionary
/// is defined, so all nodes agree even if the files change later.
struct DictionarySource {
    Oid kind = kInvalidOid;  ///< OID of the template
    std::vector<DictionaryOption> options;
    std::vector<DictionaryFile> files;
    Oid inner = kInvalidOid;  ///< OID of the subdictionary, if any
};

}  // namespace aerolith::fts
