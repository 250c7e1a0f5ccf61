import{c as r,d as m,e as p,f as t,g as e}from"./chunk-OGHK2R7A.js";import"./chunk-4WNC7V2E.js";import"./chunk-CVGOAYF4.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
