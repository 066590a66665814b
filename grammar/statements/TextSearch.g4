parser grammar TextSearch;

createTextSearch : K_TEXT K_SEARCH (K_DICTIONARY | K_CONFIGURATION | K_PARSER | K_TEMPLATE) name definition ;
alterTextSearch
    : K_TEXT K_SEARCH
      ( K_DICTIONARY name (definition | K_RENAME K_TO word | K_OWNER K_TO roleSpec | K_SET K_SCHEMA word)
      | (K_PARSER | K_TEMPLATE) name (K_RENAME K_TO word | K_SET K_SCHEMA word)
      | K_CONFIGURATION name (mappingChange | K_RENAME K_TO word | K_OWNER K_TO roleSpec | K_SET K_SCHEMA word) )
    ;
mappingChange
    : K_ADD K_MAPPING K_FOR colIdList K_WITH nameList
    | K_ALTER K_MAPPING (K_FOR colIdList (K_WITH nameList | K_REPLACE name K_WITH name) | K_REPLACE name K_WITH name)
    | K_DROP K_MAPPING ifExists? K_FOR colIdList
    ;
