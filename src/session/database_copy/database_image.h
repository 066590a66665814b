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

/// The definitions of one database as plain, modifiable descriptors. Unlike a Catalog, an image does
/// not publish its types to the process, so it can hold the OIDs of another cluster.
struct DatabaseImage {
    DatabaseDescriptor database;
    std::vector<SchemaDescriptor> schemas;
    std::vector<RelationDescriptor> relations;  ///< ascending by OID
    DescriptorLists<ObjectTables>::Tuple objects;
    /// The next two maps are keyed by the relation's OID in the source, even after renumbering.
    std::map<Oid, std::string> statistics;   ///< see encode_statistics()
    std::map<Oid, SequenceState> sequences;  ///< lacks sequences that were never used

    /// Adds a row of the descriptor index. REQUIRES: keys ascend. Fails with XX001 if it is corrupt.
    Status add_row(std::string_view key, std::string_view row);
    /// Removes temporary schemas with their contents, and returns the OIDs that these defined.
    std::set<Oid> remove_temporary();

    /// Calls `visit(list)` for the list of each kind of catalog/object_kinds.h.
    void for_each_kind(auto&& visit) {
        std::apply([&](auto&... list) { (visit(list), ...); }, objects);
    }
};

/// Callbacks for everything in an image that holds an OID. Each may modify its argument, or be empty.
struct ImageVisitor {
    /// Receives each object OID and storage id, where it is defined and where it is referenced,
    /// including built-in and invalid ones. A change must preserve the order of the OIDs.
    std::function<void(Oid& oid)> object = {};
    std::function<void(Oid& role)> role = {};
    /// Receives constants, partition bounds and missing values (catalog/value_bytes.h).
    /// REQUIRES: `object` is empty.
    std::function<void(Oid type, std::string& bytes)> value = {};
};

/// Visits all of the image except the OID, owner and privileges of the database itself.
void visit_image(DatabaseImage& image, const ImageVisitor& visitor);

}  // namespace aerolith
