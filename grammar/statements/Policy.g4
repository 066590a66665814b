parser grammar Policy;

createPolicy
    : K_POLICY word K_ON name (K_AS word)? (K_FOR (K_ALL | K_SELECT | K_INSERT | K_UPDATE | K_DELETE))?
      (K_TO roleList)? (K_USING LP expr RP)? (K_WITH K_CHECK LP expr RP)?
    ;
alterPolicy
    : K_POLICY ifExists? word K_ON name
      (K_RENAME K_TO word | (K_TO roleList)? (K_USING LP expr RP)? (K_WITH K_CHECK LP expr RP)?)
    ;
