// Extensions that let indexes be what they could not be without them. They have no functions.
#include "functions/extensions/extensions.h"

namespace aerolith {

AvailableExtension bloom_extension() {
    return {"bloom", "1.0", "bloom access method - signature file based index", {}};
}

AvailableExtension btree_gin_extension() {
    return {"btree_gin", "1.3", "support for indexing common datatypes in GIN", {}};
}

AvailableExtension btree_gist_extension() {
    return {"btree_gist", "1.7", "support for indexing common datatypes in GiST", {}};
}

}  // namespace aerolith
