#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>

#include "planner/physical/runtime_constants.h"

namespace aerolith {

class Catalog;

// A fragment is the part of a plan below an exchange that also runs on other nodes: a pipeline over one scan,
// optionally with an aggregation or a sort on top. Each side of a partitioned join is a separate fragment.
// Wire format: version(u8), then each plan node and expression as kind(u8), types, children and kind-specific fields.
// Functions, operators and types are sent as OIDs, and tables and self-contained routines as an OID and a digest. A
// scan's range is not included, because the executing node receives its key ranges separately.

inline constexpr std::uint8_t kPlanVersion = 5;

/// Returns this node's descriptor of table `oid`, or an error unless it matches `digest`.
using FindRelation = std::function<Result<RelationPtr>(Oid oid, std::uint64_t digest)>;
/// Returns the FNV-1a hash of the encoded descriptor.
std::uint64_t relation_digest(const RelationDescriptor& relation);

/// Returns whether the plan can be serialized. The right sides of broadcast joins are not checked, because they
/// are sent as rows.
bool can_encode_plan(const PhysicalNode& root);
/// Serializes a plan fragment for execution on another node. Stores the indexes of the parameters that it uses in
/// `parameters`, if given. REQUIRES: can_encode_plan(root), and `constants` has all of its runtime constants.
std::string encode_plan(const PhysicalNode& root, const RuntimeConstants& constants = {},
                        std::set<std::uint32_t>* parameters = nullptr);
/// Deserializes and validates a fragment. Safe on arbitrary input: a returned plan can be executed. Fails with 08P01
/// for malformed bytes, 0A000 for another format version, or the error of `relations`. The plan can call the
/// self-contained routines of `catalog`, which must outlive it.
Result<PhysicalPtr> decode_plan(std::string_view bytes, const FindRelation& relations,
                                const Catalog* catalog = nullptr);

/// The estimated total size of the right sides of joins, whose rows are sent to other nodes along with a plan fragment.
struct ShippedSize {
    double rows = 0, bytes = 0;
};
ShippedSize shipped_size(const PhysicalNode& root);
/// The maximum size of the join inputs sent to another node with a plan fragment. A plan with more runs locally.
inline constexpr std::size_t kMaxShippedBytes = 16 << 20;

std::string encode_values(const std::vector<Value>& values);
Result<std::vector<Value>> decode_values(std::string_view bytes);

}  // namespace aerolith
