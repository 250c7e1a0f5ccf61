import{c as r,d as m,e as p,f as t,g as e}from"./chunk-437M3FQM.js";import"./chunk-Z44LYH44.js";import"./chunk-NO4D2KX3.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
