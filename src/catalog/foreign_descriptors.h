#pragma once

#include "catalog/descriptors.h"
#include "catalog/stored_field.h"

// SQL/MED objects. They do not belong to a schema, and their options have the form "name=value".
namespace aerolith {

struct ForeignWrapperDescriptor : ObjectHead {
    // Identifies this kind of object in storage keys; never change it
    static constexpr char kClass = 'w';
    static constexpr Oid kCatalog = 2328;  // pg_foreign_data_wrapper
    static constexpr std::string_view kWords = "foreign-data wrapper";

    std::vector<std::string> options;
    Oid validator =
        kInvalidOid;  ///< the function that checks the options of the wrapper and its objects
    Oid handler = kInvalidOid;  ///< the function that selects how foreign tables are accessed

    std::vector<Oid> needs() const {
        std::vector functions{validator, handler};
        std::erase(functions, kInvalidOid);
        return functions;
    }
    void visit_oids(auto&& visit) { visit(validator, handler); }
    void map_fields(auto& mapper) {
        STORED_FIELD(options), STORED_FIELD(validator), STORED_FIELD(handler);
    }
};

struct ForeignServerDescriptor : ObjectHead {
    // Identifies this kind of object in storage keys; never change it
    static constexpr char kClass = 'v';
    static constexpr Oid kCatalog = 1417;  // pg_foreign_server
    static constexpr std::string_view kWords = "server";

    Oid wrapper = kInvalidOid;
    std::optional<std::string> type, version;
    std::vector<std::string> options;

    std::vector<Oid> needs() const { return {wrapper}; }
    void visit_oids(auto&& visit) { visit(wrapper); }
    void map_fields(auto& mapper) {
        STORED_FIELD(wrapper), STORED_FIELD(type), STORED_FIELD(version);
        STORED_FIELD(options);
    }
};

/// Returns the name under which the catalog indexes a user mapping.
inline std::string user_mapping_name(Oid server, Oid role) {
    return std::to_string(server) + " " + std::to_string(role);
}

/// A user mapping. `owner` is the mapped role, or kInvalidOid for PUBLIC. The options often include a password.
struct UserMappingDescriptor : ObjectHead {
    // Identifies this kind of object in storage keys; never change it
    static constexpr char kClass = 'U';
    static constexpr Oid kCatalog = 1418;  // pg_user_mapping
    static constexpr std::string_view kWords = "user mapping";

    Oid server = kInvalidOid;
    std::vector<std::string> options;

    std::vector<Oid> needs() const { return {server}; }
    void visit_oids(auto&& visit) {
        visit(server);
        name = user_mapping_name(server, owner);
    }
    void map_fields(auto& mapper) { STORED_FIELD(server), STORED_FIELD(options); }
};

}  // namespace aerolith
