// Extensions that only enable additional index methods or operator classes. They define no functions.
#include "extensions/extensions.h"
#include "postgresql/extension_comments.h"

namespace aerolith {

AvailableExtension bloom_extension() {
    return {"bloom", "1.0", extension_comment::bloom, {}};
}

AvailableExtension btree_gin_extension() {
    return {"btree_gin", "1.3", extension_comment::btree_gin, {}};
}

AvailableExtension btree_gist_extension() {
    return {"btree_gist", "1.7", extension_comment::btree_gist, {}};
}

}  // namespace aerolith
