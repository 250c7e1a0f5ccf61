import{c as r,d as m,e as p,f as t,g as e}from"./chunk-SDWGF6MM.js";import"./chunk-N44P7BMI.js";import"./chunk-HTM6HIOH.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
