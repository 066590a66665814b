#pragma once

#include "types/text/collation.h"
#include "types/type_info.h"

namespace aerolith {

// A collation key replaces strings with sort keys, but a user-defined operator class needs the original value and the
// collation. The key of such a value is therefore the value tagged with its collation. ClassCalls removes the tag. Tagged
// values are never stored or returned.

/// Returns whether `type` is a string or an array of strings that has a user-defined default B-tree class.
bool takes_collation_tag(Oid type);

struct TaggedValue {
    std::string_view value;
    std::string_view collation = {};  ///< a Collation::name; empty without a tag
};
/// Splits a value that may have a tag. The result points into `bytes`. REQUIRES: `type` is collatable.
TaggedValue read_collation_tag(Oid type, std::string_view bytes);
/// Appends a value with its tag, if any, replaced by `collation`. Null removes the tag. REQUIRES: `type` is collatable.
void append_with_collation_tag(Oid type, std::string_view bytes, const Collation* collation,
                               std::string& out);

}  // namespace aerolith
