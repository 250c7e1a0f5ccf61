import{c as r,d as m,e as p,f as t,g as e}from"./chunk-W4OMVE5H.js";import"./chunk-TDQN72C5.js";import"./chunk-CBY73MRB.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
