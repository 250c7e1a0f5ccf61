import{c as r,d as m,e as p,f as t,g as e}from"./chunk-WFFILUWA.js";import"./chunk-MDP4KPUT.js";import"./chunk-PMGR4MW6.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
