#pragma once

#include "catalog/descriptors.h"

/// SQL/MED's objects. They have no schema; options are "name=value". No wrapper has a handler, so
/// that, as in PostgreSQL, the tables of its servers can be defined and not read.
namespace aerolith {

struct ForeignWrapperDescriptor : ObjectHead {
    static constexpr char kClass = 'w';    // on disk: never change
    static constexpr Oid kCatalog = 2328;  // pg_foreign_data_wrapper

    std::vector<std::string> options;

    std::vector<Oid> needs() const { return {}; }
};

struct ForeignServerDescriptor : ObjectHead {
    static constexpr char kClass = 'v';    // on disk: never change
    static constexpr Oid kCatalog = 1417;  // pg_foreign_server

    Oid wrapper = kInvalidOid;
    std::optional<std::string> type, version;
    std::vector<std::string> options;

    std::vector<Oid> needs() const { return {wrapper}; }
};

}  // namespace aerolith
