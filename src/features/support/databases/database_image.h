#pragma once

#include <functional>
#include <map>
#include <set>
#include <tuple>

#include "catalog/catalog.h"
#include "txn/sequences/sequence_source.h"

namespace aerolith {

template <class Tables>
struct DescriptorLists;
template <class... Tables>
struct DescriptorLists<std::tuple<Tables...>> {
    using Tuple = std::tuple<std::vector<typename Tables::Descriptor>...>;
};

/// The definitions of one database as plain, modifiable descriptors. Unlike a Catalog, an image does not add its types
/// to the process-wide type registry, so it can hold the OIDs of another cluster.
struct DatabaseImage {
    DatabaseDescriptor database;
    std::vector<SchemaDescriptor> schemas;
    std::vector<RelationDescriptor> relations;  ///< ascending by OID
    DescriptorLists<ObjectTables>::Tuple objects;
    /// Each table's planner statistics (see encode_statistics()). This map and `sequences` are keyed by the relation's
    /// OID in the source database, even after the image has been given new OIDs.
    std::map<Oid, std::string> statistics;
    /// Sequence states by the OID in the source database. Sequences that were never used have no entry.
    std::map<Oid, SequenceState> sequences;

    /// Decodes one stored catalog row and adds its descriptor to the image. Fails with XX001 if the row is corrupt.
    /// REQUIRES: rows are added in ascending key order.
    Status add_row(std::string_view key, std::string_view row);
    /// Removes temporary schemas with their contents, and returns the OIDs of the removed objects.
    std::set<Oid> remove_temporary();

    /// Calls `visit(list)` with each vector of descriptors in `objects`, one per object kind of catalog/object_kinds.h.
    void for_each_kind(auto&& visit) {
        std::apply([&](auto&... list) { (visit(list), ...); }, objects);
    }
};

/// Callbacks for everything in an image that holds an OID. Each may modify its argument, or be empty.
struct ImageVisitor {
    /// Receives each object OID and storage id, where it is defined and where it is referenced,
    /// including built-in and invalid ones. A change must preserve the order of the relations.
    std::function<void(Oid& oid)> object = {};
    std::function<void(Oid& role)> role = {};
    /// Receives the type and the encoded bytes (catalog/value_bytes.h) of each constant, partition bound and "missing
    /// value" (the value of an added column in older rows).
    /// REQUIRES: the `object` callback is empty.
    std::function<void(Oid type, std::string& bytes)> value = {};
};

/// Visits all of the image except the OID, owner and privileges of the database itself.
void visit_image(DatabaseImage& image, const ImageVisitor& visitor);

}  // namespace aerolith
