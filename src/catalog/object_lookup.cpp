#include "catalog/object_lookup.h"

namespace aerolith {

bool is_hidden(Oid object, std::span<const Oid> path, const Catalog& catalog) {
#define AEROLITH_CHECK_KIND(Object, Descriptor, stored)            \
    if (const auto found = catalog.objects<Object>().find(object)) \
        return find_on_path<Object>(descriptor_of(*found).name, path, catalog) != found;
    AEROLITH_OBJECT_KINDS(AEROLITH_CHECK_KIND)
#undef AEROLITH_CHECK_KIND
    return false;
}

ObjectHead collation_head(std::string_view key, const Catalog& catalog) {
    if (const auto own = catalog.objects<CollationDescriptor>().find(user_collation_oid(key)))
        return *own;
    return {kInvalidOid, kPgCatalogSchema, std::string(key), kBootstrapRole, {}, {}};
}

}  // namespace aerolith
