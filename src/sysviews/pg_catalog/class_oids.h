#pragma once

#include "catalog/descriptors.h"

namespace aerolith {

/// The OIDs of the system catalogs, which identify an object's class in pg_depend, pg_shdepend and similar tables.
inline constexpr Oid kClassOfTypes = 1247, kClassOfProcedures = 1255, kClassOfRelations = 1259,
                     kClassOfRoles = 1260, kClassOfDatabases = 1262, kClassOfDefaults = 2604,
                     kClassOfConstraints = 2606, kClassOfSchemas = 2615, kClassOfRules = 2618,
                     kClassOfTriggers = 2620, kClassOfExtensions = 3079, kClassOfPolicies = 3256,
                     kClassOfDefaultAcls = 826, kClassOfLanguages = 2612, kClassOfCollations = 3456,
                     kClassOfOperatorClasses = 2616, kClassOfOperatorFamilies = 2753;

}  // namespace aerolith
