import{a as r,b as m}from"./chunk-JVO2EQ7Q.js";import"./chunk-SJOMUPLS.js";import"./chunk-5VDPDKO4.js";import"./chunk-TF5PX3GN.js";import"./chunk-APM343L2.js";export{m as Audit,r as search};
