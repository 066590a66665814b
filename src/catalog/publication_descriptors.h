#pragma once

#include <set>

#include "catalog/descriptors.h"
#include "catalog/stored_field.h"

// Publications and their members.
namespace aerolith {

/// Returns the name under which the catalog indexes a table or schema of a publication.
inline std::string publication_member_name(Oid publication, Oid member) {
    return std::to_string(publication) + " " + std::to_string(member);
}

struct PublicationDescriptor : ObjectHead {
    // Identifies this kind of object in storage keys; never change it
    static constexpr char kClass = 'P';
    static constexpr Oid kCatalog = 6104;  // pg_publication
    static constexpr std::string_view kWords = "publication";

    bool all_tables = false;
    /// The published operations, as a mask of the events of TriggerDescriptor.
    std::uint8_t events = TriggerDescriptor::kInsert | TriggerDescriptor::kDelete |
                          TriggerDescriptor::kUpdate | TriggerDescriptor::kTruncate;
    bool via_root = false;           // publish_via_partition_root
    bool generated_columns = false;  // publish_generated_columns = stored (PostgreSQL 18)
    bool all_sequences = false;      // FOR ALL SEQUENCES (PostgreSQL 19)

    std::vector<Oid> needs() const { return {}; }
    void visit_oids(auto&&) {}
    void map_fields(auto& mapper) {
        STORED_FIELD(all_tables), STORED_FIELD(events), STORED_FIELD(via_root);
        STORED_FIELD(generated_columns), STORED_FIELD(all_sequences);
    }
};

/// A table that a publication lists. It has no schema and no owner.
struct PublicationTableDescriptor : ObjectHead {
    // Identifies this kind of object in storage keys; never change it
    static constexpr char kClass = 'R';
    static constexpr Oid kCatalog = 6106;  // pg_publication_rel
    static constexpr std::string_view kWords = "publication relation";

    Oid publication = kInvalidOid, table = kInvalidOid;
    std::vector<std::int16_t> columns;  // ascending; empty means all
    StoredTree filter;

    std::vector<Oid> needs() const { return {}; }
    std::vector<Oid> dropped_with() const { return {publication}; }
    std::vector<StoredTree> trees() const { return {filter}; }
    std::set<std::int16_t> table_columns() const { return {}; }
    /// Returns the columns of the column list and the row filter, which can be dropped only with CASCADE.
    std::set<std::int16_t> needed_columns() const {
        std::set<std::int16_t> all(columns.begin(), columns.end());
        for (const std::int16_t number : own_columns(filter)) all.insert(number);
        return all;
    }
    void visit_oids(auto&& visit) {
        visit(publication, table, filter);
        name = publication_member_name(publication, table);
    }
    void map_fields(auto& mapper) {
        STORED_FIELD(publication), STORED_FIELD(table), STORED_FIELD(columns);
        STORED_FIELD(filter);
    }
};

/// A schema whose tables a publication includes. It has no schema of its own and no owner.
struct PublicationSchemaDescriptor : ObjectHead {
    // Identifies this kind of object in storage keys; never change it
    static constexpr char kClass = 'N';
    static constexpr Oid kCatalog = 6237;  // pg_publication_namespace
    static constexpr std::string_view kWords = "publication namespace";

    Oid publication = kInvalidOid, published = kInvalidOid;

    std::vector<Oid> needs() const { return {}; }
    std::vector<Oid> dropped_with() const { return {publication, published}; }
    void visit_oids(auto&& visit) {
        visit(publication, published);
        name = publication_member_name(publication, published);
    }
    void map_fields(auto& mapper) { STORED_FIELD(publication), STORED_FIELD(published); }
};

}  // namespace aerolith
