// Extensions that only enable additional index definitions.
#include "extensions/support/definitions.h"

namespace aerolith {

BuiltInExtension bloom_extension() {
    return {
        .name = "bloom", .version = "1.0", .comment = extension_comment::bloom, .trusted = false};
}

BuiltInExtension btree_gist_extension() {
    return {"btree_gist", "1.7", extension_comment::btree_gist};
}

}  // namespace aerolith
