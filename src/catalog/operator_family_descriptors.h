#pragma once

#include "catalog/descriptors.h"
#include "catalog/stored_field.h"

// User-defined operator families and classes. See class_members.h for their use.
namespace aerolith {

/// An operator or support function of a family: a row of pg_amop or pg_amproc.
struct FamilyMember {
    Oid oid = kInvalidOid;
    bool is_function = false;
    std::int16_t number = 0;  // the strategy or support number
    Oid left = kInvalidOid, right = kInvalidOid;
    Oid object = kInvalidOid;       // the operator or function
    Oid sort_family = kInvalidOid;  // the B-tree family of a FOR ORDER BY operator
};

/// A descriptor with the OID of a built-in family holds the members that were added to that family.
struct OperatorFamilyDescriptor : ObjectHead {
    // Identifies this kind of object in storage keys; never change it
    static constexpr char kClass = 'F';
    static constexpr Oid kCatalog = 2753;  // pg_opfamily
    static constexpr std::string_view kWords = "operator family";

    std::string method;
    /// The members that belong to no class. One whose operator, function or type has been dropped no longer counts;
    /// see member_exists().
    std::vector<FamilyMember> members;

    std::vector<Oid> needs() const { return {}; }
    void visit_oids(auto&& visit) {
        for (FamilyMember& each : members)
            visit(each.oid, each.left, each.right, each.object, each.sort_family);
    }
    void map_fields(auto& mapper) { STORED_FIELD(method), STORED_FIELD(members); }
};

struct OperatorClassDescriptor : ObjectHead {
    // Identifies this kind of object in storage keys; never change it
    static constexpr char kClass = 'O';
    static constexpr Oid kCatalog = 2616;  // pg_opclass
    static constexpr std::string_view kWords = "operator class";

    std::string method;
    Oid family = kInvalidOid;
    Oid type = kInvalidOid;
    Oid key_type = kInvalidOid;  // STORAGE; invalid if it is `type`
    bool is_default = false;
    std::vector<FamilyMember> members;  // those without which the class cannot exist

    std::vector<Oid> needs() const {
        std::vector<Oid> all{type, key_type};
        for (const FamilyMember& each : members) all.push_back(each.object);
        return all;
    }
    std::vector<Oid> dropped_with() const { return {family}; }
    void visit_oids(auto&& visit) {
        visit(family, type, key_type);
        for (FamilyMember& each : members) visit(each.oid, each.left, each.right, each.object);
    }
    void map_fields(auto& mapper) {
        STORED_FIELD(method), STORED_FIELD(family), STORED_FIELD(type);
        STORED_FIELD(key_type), STORED_FIELD(is_default), STORED_FIELD(members);
    }
};

}  // namespace aerolith
