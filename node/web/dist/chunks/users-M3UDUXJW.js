import{c as r,d as m,e as p,f as t,g as e}from"./chunk-RQGH6APQ.js";import"./chunk-QAH6RKRE.js";import"./chunk-CMXMOFOH.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
