// Lists the extensions, and the code that they add to the layers below.
#include "catalog/extension_points.h"
#include "extensions/available_extensions.h"
#include "extensions/citext/citext.h"
#include "extensions/hstore/hstore.h"
#include "extensions/pg_trgm/trigram_ops.h"
#include "extensions/pg_trgm/trigrams.h"
#include "functions/extension_points.h"

namespace aerolith {

std::vector<AvailableExtension> available_extensions() {
    return {bloom_extension(),    btree_gin_extension(), btree_gist_extension(),
            citext_extension(),   hstore_extension(),    pg_stat_statements_extension(),
            pg_trgm_extension(),  pgcrypto_extension(),  unaccent_extension(),
            uuid_ossp_extension()};
}

std::vector<std::span<const FunctionSpec>> extension_functions() {
    return {crypto_functions(), uuid_functions(), unaccent_functions(), trigram_functions()};
}

std::span<const fts::Template* const> extension_templates() {
    static constexpr const fts::Template* kAll[] = {&fts::kUnaccentTemplate};
    return kAll;
}

std::span<const OperatorClass* const> extension_operator_classes() {
    static constexpr const OperatorClass* kAll[] = {&kTrigramOps, &kGistTrigramOps};
    return kAll;
}

std::unique_ptr<TypeInfo> make_extension_type(const TypeDescriptor& type) {
    return (type.implementation == "hstore" ? make_hstore_type : make_citext_type)(
        type.oid, type.name, type.array);
}

}  // namespace aerolith
