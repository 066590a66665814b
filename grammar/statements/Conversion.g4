parser grammar Conversion;

createConversion : K_DEFAULT? K_CONVERSION name K_FOR STRING K_TO STRING K_FROM name ;
alterConversion : K_CONVERSION name (K_RENAME K_TO word | K_OWNER K_TO roleSpec | K_SET K_SCHEMA word) ;
