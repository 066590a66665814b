#pragma once

#include "catalog/catalog.h"

// Which tables a publication includes (PostgreSQL manual, "Logical Replication", "Publication").
namespace aerolith {

/// Returns whether the relation is a permanent, logged table.
bool is_publishable(const RelationDescriptor& relation);

/// Returns the entry that lists `table` in the publication, or null.
std::shared_ptr<const PublicationTableDescriptor> find_publication_table(Oid publication, Oid table,
                                                                         const Catalog& catalog);

/// Returns the topmost of the table and its partitioned ancestors that the publication includes, or null.
const RelationDescriptor* topmost_included(const PublicationDescriptor& publication,
                                           const RelationDescriptor& table, const Catalog& catalog);

/// Returns whether any publication includes the table.
bool is_published(const RelationDescriptor& table, const Catalog& catalog);

/// Returns the replica identity with which changes are published, encoded like RelationDescriptor::replica_identity. A
/// temporal key counts as FULL, because it can have duplicates between two changes of one statement.
char published_identity(const RelationDescriptor& table);
/// Returns the names of the columns of the replica identity index, or none if there is no such index.
std::set<std::string> identity_columns(const RelationDescriptor& table);

/// Returns the publication with this name, which `catalog` owns. Fails with 42704 if there is none.
Result<const PublicationDescriptor*> get_publication(std::string_view name, const Catalog& catalog);

/// Returns the entry whose row filter and column list apply to `table`, or null. A table of a published schema is
/// published whole, even if it is also listed.
std::shared_ptr<const PublicationTableDescriptor> restricting_entry(Oid publication,
                                                                    const RelationDescriptor& table,
                                                                    const Catalog& catalog);

/// Returns the tables under whose names the publication's changes are published, in OID order: leaf partitions, or with
/// publish_via_partition_root their topmost included ancestors.
std::vector<RelationPtr> published_tables(const PublicationDescriptor& publication,
                                          const Catalog& catalog);

/// Fails with 55000 or 42P10 if a publication publishes `event` (TriggerDescriptor::kUpdate or kDelete) for the table,
/// but the table's replica identity is missing or does not fit the publication's row filter or column list.
Status check_replica_identity(const RelationDescriptor& table, std::uint8_t event,
                              const Catalog& catalog);

}  // namespace aerolith
