#pragma once

#include "catalog/operator_classes/operator_class.h"

namespace aerolith {

/// kTsVectorOps, with a second term for each lexeme whose fts::Impact is not the least.
extern const OperatorClass kTsVectorImpactOps;

/// IndexColumn::operator_class of the type's default class, where that is to have impacts: in
/// indexes that were made at version 14 of the cluster or later.
inline constexpr std::string_view kDefaultWithImpacts = "+impacts";
bool has_impacts(const IndexDescriptor& index);

/// The class as a definition names it; empty: the default.
inline std::string_view written_class(const IndexColumn& column) {
    return column.operator_class == kDefaultWithImpacts ? std::string_view()
                                                        : column.operator_class;
}

/// Those terms of a lexeme are this and the byte of an impact.
std::string impact_prefix(std::string_view lexeme);

}  // namespace aerolith
